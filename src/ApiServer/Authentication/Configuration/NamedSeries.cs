namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>
/// The series of a file's issuers or webhooks, which outlast reloads. A meter cannot drop series, so their number is
/// limited. They are looked up when the file is read, not per request. Not thread-safe.
/// </summary>
internal sealed class NamedSeries<T>(Func<string, T> create)
    where T : class
{
    public const int NamesMax = 256;

    private readonly Dictionary<string, T> _known = [];

    /// <summary>Null if there have been too many names.</summary>
    public T? Find(string name) =>
        _known.GetValueOrDefault(name) ?? (_known.Count < NamesMax ? _known[name] = create(name) : null);
}
