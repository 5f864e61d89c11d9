using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>Request and responses of a watch.</summary>
internal sealed record WatchLog(string Key, string RangeEnd, long Start)
{
    /// <summary>The start revision is <see cref="Start"/>, never 0.</summary>
    public bool PreviousKeyValue { get; init; }

    public bool NoPut { get; init; }

    public bool NoDelete { get; init; }

    public bool Fragment { get; init; }

    /// <summary>In order of arrival.</summary>
    public List<WatchItem> Items { get; } = [];

    /// <summary>The connection or server was lost; no further events are expected.</summary>
    public bool IsCut { get; set; }

    public IEnumerable<WatchItem.Events> Batches => Items.OfType<WatchItem.Events>();

    public IEnumerable<WatchEvent> Changes => Batches.SelectMany(batch => batch.Changes);

    public bool Wants(WatchEvent change) =>
        change.KeyValue.ModRevision >= Start
        && !(change.Deleted ? NoDelete : NoPut)
        && KeyInterval.Contains(Key, RangeEnd, change.KeyValue.Key);

    public override string ToString() =>
        $"watch of {Operation.Show(Key)}..{Operation.Show(RangeEnd)} from {Start}"
        + $"{(PreviousKeyValue ? " prev" : "")}{(NoPut ? " noput" : "")}{(NoDelete ? " nodelete" : "")}"
        + $"{(Fragment ? " fragment" : "")}, {Items.Count} items{(IsCut ? ", cut" : "")}";
}
