namespace Keelson.Chaos.Masters.Checking;

/// <summary>
/// Decides whether <c>keelson status</c> has lied. It has if it passes after clients have failed for a minute, and they
/// still fail afterwards: otherwise the cluster may have recovered just then.
/// </summary>
internal sealed class StatusJudge
{
    public static readonly TimeSpan FailureMax = TimeSpan.FromSeconds(60);

    private readonly List<string> _lies = [];
    private TimeSpan? _failingSince;
    private string? _passedOn;

    public IReadOnlyList<string> Lies => _lies;

    public int Verdicts { get; private set; }

    /// <param name="problem">Null if the clients have succeeded.</param>
    public void NoteClients(TimeSpan now, string? problem)
    {
        if (problem is not null && _passedOn is { } master)
        {
            _lies.Add($"keelson status passes on {master}, but since {_failingSince?.TotalSeconds:0} s {problem}");
        }

        (_failingSince, _passedOn) = (problem is null ? null : _failingSince ?? now, null);
    }

    public bool IsDue(TimeSpan now) => now - _failingSince >= FailureMax;

    /// <summary>Only for a status that began when it was due.</summary>
    public void NoteStatus(string master, bool passes)
    {
        Verdicts++;
        _passedOn = passes ? master : null;
    }
}
