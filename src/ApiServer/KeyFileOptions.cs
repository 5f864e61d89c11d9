namespace Keelson.ApiServer;

/// <summary>
/// PEM files that others have made. Each replaces its counterpart among the server's own certificates, and null leaves
/// that in use.
/// </summary>
public sealed record KeyFileOptions
{
    /// <summary>If neither file exists, a self-signed certificate is written there.</summary>
    public (string Certificate, string Key)? Serving { get; init; }

    /// <summary>The CAs of users.</summary>
    public string? ClientCAs { get; init; }

    /// <summary>The RSA or ECDSA key that signs the tokens of service accounts.</summary>
    public string? TokenKey { get; init; }

    /// <summary>By which nodes recognise the server.</summary>
    public (string Certificate, string Key)? NodeClient { get; init; }

    /// <summary>The CAs of the nodes' serving certificates.</summary>
    public string? NodeCAs { get; init; }

    /// <summary>By which aggregated servers recognise the server.</summary>
    public (string Certificate, string Key)? FrontProxy { get; init; }
}
