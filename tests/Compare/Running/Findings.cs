using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>What a run has found, one case for each signature.</summary>
/// <param name="log">Gets a summary of each.</param>
/// <param name="cases">Gets them in the form of <see cref="RecordedCase"/>.</param>
internal sealed class Findings(TextWriter log, TextWriter cases)
{
    private const int ShownMax = 600;

    private readonly HashSet<(string Origin, string Signature)> _signatures = [];
    private readonly Dictionary<string, int> _defects = [];
    private readonly HashSet<string> _wordings = [];
    private int _repeated;
    private int _unstable;

    /// <summary>A signature counts once for each origin: kinds have their own rules for the same field.</summary>
    public bool SeparatesOrigins { get; init; }

    public long Requests { get; set; }

    public long Successes { get; set; }

    public int Count => _signatures.Count;

    public bool IsKnown(string origin, Mismatch mismatch)
    {
        bool isKnown = _signatures.Contains(KeyOf(origin, mismatch));
        _repeated += isKnown ? 1 : 0;
        return isKnown;
    }

    public void Add(string origin, Mismatch mismatch, RecordedCase found)
    {
        _signatures.Add(KeyOf(origin, mismatch));
        string summary = Summarize(origin, mismatch);
        log.WriteLine(summary);
        cases.WriteLine($"{summary}\n{found}");
        cases.Flush();
    }

    /// <summary>Logs each difference in wording once. Such differences do not count.</summary>
    public void AddWording(string origin, IEnumerable<Mismatch> mismatches)
    {
        foreach (Mismatch mismatch in mismatches)
        {
            if (mismatch.IsWording && _wordings.Add(mismatch.Signature))
            {
                log.WriteLine(Summarize($"{origin}: wording only", mismatch));
            }
        }
    }

    /// <summary>A difference that did not show each time, because it depends on chance or on the clock.</summary>
    public void AddUnstable(string origin, Mismatch mismatch)
    {
        _unstable++;
        log.WriteLine(Summarize($"{origin}: not repeatable", mismatch));
    }

    /// <param name="name">That of one of <see cref="UpstreamDefects"/>; null for none.</param>
    public void AddDefect(string? name)
    {
        if (name is not null)
        {
            _defects[name] = _defects.GetValueOrDefault(name) + 1;
        }
    }

    /// <summary>A defect that explains many responses may hide a difference.</summary>
    public void ReportDefects()
    {
        foreach ((string name, int count) in _defects.OrderByDescending(static each => each.Value))
        {
            log.WriteLine($"accepted {count,6:N0} times: kube-apiserver {name}");
        }
    }

    public override string ToString() => $"{Requests:N0} requests ({Successes:N0} successful), "
        + $"{Count} differences (seen again {_repeated} times), {_wordings.Count} in wording, "
        + $"{_unstable} not repeatable";

    private (string, string) KeyOf(string origin, Mismatch mismatch) =>
        (SeparatesOrigins ? origin : "", mismatch.Signature);

    private static string Summarize(string origin, Mismatch mismatch) => $"# {origin}: {mismatch.Signature}\n"
        + $"#   expected: {Cut(mismatch.Expected)}\n#   found:    {Cut(mismatch.Actual)}";

    private static string Cut(string text) =>
        (text.Length > ShownMax ? $"{text[..(ShownMax / 2)]} … {text[^(ShownMax / 2)..]}" : text)
            .ReplaceLineEndings(" ");
}
