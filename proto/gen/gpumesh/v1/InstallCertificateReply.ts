// Original file: proto/gpumesh/v1/certificates.proto


export interface InstallCertificateReply {
}

export interface InstallCertificateReply__Output {
}
