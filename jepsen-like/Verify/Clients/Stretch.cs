namespace Keelson.Chaos.Clients;

/// <summary>
/// A part of a run that is checked by itself and then forgotten, so that a long run needs no more memory than a short
/// one. It has keys and values of its own, because a write without an answer may take effect in a later stretch.
/// </summary>
/// <param name="IsCalm">Whether the cluster has recovered from all faults, and has not just changed its leader.</param>
internal sealed record Stretch(int Number, Func<bool> IsCalm)
{
    public string Prefix { get; } = $"{Number}/";

    /// <summary>The beginning of the keys that all clients contend for.</summary>
    public string FirstKey => $"{Prefix}k/";

    public string AfterLastKey => $"{Prefix}k0";

    public bool IsOfEarlier(string key) => int.TryParse(key.Split('/')[0], out int number) && number < Number;
}
