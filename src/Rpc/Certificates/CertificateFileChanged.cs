namespace Keelson.Rpc.Certificates;

/// <summary>Called when the content of certificate files has changed.</summary>
/// <param name="fault">Why the former content stays in use; null if the new one is used.</param>
public delegate void CertificateFileChanged(string files, string? fault);
