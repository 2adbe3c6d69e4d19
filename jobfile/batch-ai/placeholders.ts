/** What Batch AI's recipes have in place of a storage account and its key. Its command line filled them in. */
export const ACCOUNT_PLACEHOLDER = "<AZURE_BATCHAI_STORAGE_ACCOUNT>";
export const KEY_PLACEHOLDER = "<AZURE_BATCHAI_STORAGE_KEY>";
