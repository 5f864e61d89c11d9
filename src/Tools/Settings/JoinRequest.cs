namespace Keelson.Tools.Settings;

/// <summary>How a machine gets into its cluster. A machine that has joined before needs none of this.</summary>
/// <param name="Masters">Comma-separated addresses, as they were typed.</param>
/// <param name="Key">Decrypts the keys of the cluster's CAs, for a master.</param>
internal sealed record JoinRequest(string? Masters, string? Token, string? CAHash, string? Key)
{
    /// <summary>The names of the cluster's flags that this master does not inherit.</summary>
    public IReadOnlyList<string> Dropped { get; init; } = [];

    /// <exception cref="FormatException">An address is invalid.</exception>
    public string[] ParseMasters() => Masters is null ? [] : ServerList.Parse(Masters);
}
