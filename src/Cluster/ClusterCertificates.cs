namespace Keelson.Cluster;

/// <summary>Files in PEM form, which are read again when they change.</summary>
/// <param name="Certificate">This member's certificate.</param>
/// <param name="Key">Its private key.</param>
/// <param name="Authority">The CA that signed the certificates of all members.</param>
public sealed record ClusterCertificates(string Certificate, string Key, string Authority);
