namespace Keelson.Client.Connections;

/// <summary>Where a server is, how to verify it, and how to authenticate to it.</summary>
internal sealed record ServerAccess
{
    public required Uri Server { get; init; }

    /// <summary>The user's default namespace; empty if none is set.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>The CAs of the server's certificate; empty for the system's roots.</summary>
    public PemSource CABundle { get; init; } = PemSource.None;

    /// <summary>Any server certificate is accepted.</summary>
    public bool SkipsVerification { get; init; }

    /// <summary>The name in the server's certificate, if it is not that in its address.</summary>
    public string ServerName { get; init; } = "";

    /// <summary>The server is a webhook, which is called as kube-apiserver would call it.</summary>
    public bool IsWebhook { get; init; }

    public Uri? Proxy { get; init; }

    /// <summary>The address was resolved from a host name that the environment's proxy does not apply to.</summary>
    public bool BypassesProxy { get; init; }

    public PemSource Certificate { get; init; } = PemSource.None;

    public PemSource Key { get; init; } = PemSource.None;

    public string Token { get; init; } = "";

    /// <summary>A file with the token, which another program keeps up to date.</summary>
    public string TokenFile { get; init; } = "";

    public string UserName { get; init; } = "";

    public string Password { get; init; } = "";

    public CredentialPlugin? Plugin { get; init; }

    /// <summary>The impersonation headers; empty without impersonation.</summary>
    public IReadOnlyList<(string Name, string[] Values)> Impersonation { get; init; } = [];

    /// <summary>Whether there is something that proves who the user is, without running a program.</summary>
    public bool HasOwnCredentials =>
        Token.Length + TokenFile.Length + UserName.Length + Password.Length + Certificate.Text.Length > 0;
}
