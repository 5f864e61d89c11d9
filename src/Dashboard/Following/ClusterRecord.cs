using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;

namespace Keelson.Dashboard.Following;

/// <summary>All that has been read from the cluster. Verdicts are made from a copy, so that no watch waits.</summary>
internal sealed class ClusterRecord(ClusterFacts facts, TimeProvider time)
{
    /// <summary>Beyond this, namespaces that are gone are forgotten.</summary>
    private const int NamespacesMax = 5000;

    /// <summary>What is overdue or stale changes without any news.</summary>
    private static readonly TimeSpan VerdictAgeMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ObjectRow> _rows = [];
    private volatile bool _hasNews;
    private long _judgedAt;

    public ClusterFacts Facts => facts;

    /// <summary>Whether <see cref="Judge"/> may now say something else.</summary>
    public bool IsDue => _hasNews || time.GetElapsedTime(_judgedAt) >= VerdictAgeMax;

    public void Change(Func<ClusterFacts, ClusterFacts> change)
    {
        lock (_lock)
        {
            (facts, _hasNews) = (change(facts), true);
        }
    }

    public void AddNamespaces(IEnumerable<string> names) => Change(known => known with
    {
        Namespaces = known.Namespaces.Union(names.Take(Math.Max(0, NamespacesMax - known.Namespaces.Count))),
    });

    public void Set(ObjectRow row)
    {
        lock (_lock)
        {
            (_rows[row.Id], _hasNews) = (row.IsWorkload ? Date(row, _rows.GetValueOrDefault(row.Id)) : row, true);
            string space = row.Kind == "Namespace" ? row.Name : row.Namespace;
            if (space.Length > 0 && !facts.Namespaces.Contains(space))
            {
                facts = facts with
                {
                    Namespaces = (facts.Namespaces.Count < NamespacesMax
                        ? facts.Namespaces
                        : facts.Namespaces.Except(facts.Namespaces.Where(IsGone))).Add(space),
                };
            }
        }
    }

    public void Remove(string id)
    {
        lock (_lock)
        {
            _hasNews |= _rows.Remove(id);
        }
    }

    /// <summary>Removes the rows of a kind that a new list did not have.</summary>
    public void Keep(string kind, HashSet<string> listed)
    {
        lock (_lock)
        {
            _rows.Where(pair => pair.Value.Kind == kind && !listed.Contains(pair.Key)).ToList()
                .ForEach(pair => Remove(pair.Key));
        }
    }

    public Judgement Judge()
    {
        (_hasNews, _judgedAt) = (false, time.GetTimestamp());
        return new Judgement(Copy());
    }

    public KnownObjects Copy()
    {
        ClusterFacts known;
        Dictionary<string, ObjectRow> rows;
        lock (_lock)
        {
            (known, rows) = (facts, new(_rows));
        }

        return new KnownObjects(known, rows, time.GetUtcNow());
    }

    private bool IsGone(string space) => !_rows.ContainsKey(ObjectRow.IdOf("Namespace", "", space));

    private ObjectRow Date(ObjectRow row, ObjectRow? before) =>
        before is not null && (before.Created, before.Shortfall) == (row.Created, row.Shortfall)
            ? row with { StillSince = before.StillSince, WasSeenChanging = before.WasSeenChanging }
            : row with { StillSince = time.GetUtcNow(), WasSeenChanging = before is not null };
}
