/** The lines of each system's /etc/os-release that tell it from the others. */
export const OS_RELEASES = {
  "Debian 12": 'VERSION_ID="12"\nID=debian\n',
  "Ubuntu 24.04": 'VERSION_ID="24.04"\nID=ubuntu\nID_LIKE=debian\n',
  "RHEL 8": 'ID="rhel"\nID_LIKE="fedora"\nVERSION_ID="8.10"\n',
  "RHEL 9": 'ID="rhel"\nID_LIKE="fedora"\nVERSION_ID="9.4"\n',
  "RHEL 10": 'ID="rhel"\nID_LIKE="centos fedora"\nVERSION_ID="10.0"\n',
  "Rocky 8": 'ID="rocky"\nID_LIKE="rhel centos fedora"\nVERSION_ID="8.10"\n',
  "Rocky 9": 'ID="rocky"\nID_LIKE="rhel centos fedora"\nVERSION_ID="9.4"\n',
  "Amazon Linux 2023": 'ID="amzn"\nID_LIKE="fedora"\nVERSION_ID="2023"\n',
  "SLES 15": 'VERSION_ID="15.6"\nID="sles"\nID_LIKE="suse"\n',
  "openSUSE Leap 15": 'ID="opensuse-leap"\nID_LIKE="suse opensuse"\nVERSION_ID="15.6"\n',
} as const;
