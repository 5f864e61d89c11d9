namespace Keelson.Client.Connections;

/// <summary>Where a server is, how to trust it, and how to be somebody there.</summary>
internal sealed record ServerAccess
{
    public required Uri Server { get; init; }

    /// <summary>Where the user usually works; empty if nobody said.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Certificates that the server's has to descend from; empty for those that the machine trusts.</summary>
    public PemSource Authorities { get; init; } = PemSource.None;

    /// <summary>Whoever answers is taken for the server.</summary>
    public bool SkipsVerification { get; init; }

    /// <summary>The name in the server's certificate, if it is not that in its address.</summary>
    public string ServerName { get; init; } = "";

    public Uri? Proxy { get; init; }

    /// <summary>The address is that of a name which is reached without the environment's proxy.</summary>
    public bool BypassesProxy { get; init; }

    public PemSource Certificate { get; init; } = PemSource.None;

    public PemSource Key { get; init; } = PemSource.None;

    public string Token { get; init; } = "";

    /// <summary>A file that others keep up to date.</summary>
    public string TokenFile { get; init; } = "";

    public string UserName { get; init; } = "";

    public string Password { get; init; } = "";

    public CredentialPlugin? Plugin { get; init; }

    /// <summary>The headers that name whom the user acts as; none if that is the user.</summary>
    public IReadOnlyList<(string Name, string[] Values)> Impersonation { get; init; } = [];

    /// <summary>Whether there is something that proves who the user is, without running a program.</summary>
    public bool HasOwnCredentials =>
        Token.Length + TokenFile.Length + UserName.Length + Password.Length + Certificate.Text.Length > 0;
}
