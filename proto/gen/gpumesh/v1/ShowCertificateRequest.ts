// Original file: proto/gpumesh/v1/certificates.proto


export interface ShowCertificateRequest {
}

export interface ShowCertificateRequest__Output {
}
