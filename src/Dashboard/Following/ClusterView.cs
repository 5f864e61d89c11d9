using System.Text.Json;
using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Following;

/// <summary>
/// The rows of all objects, as JSON. Each subscriber has only the ids of what it has not seen, so a slow one gets fewer
/// updates instead of a longer queue.
/// </summary>
internal sealed class ClusterView(ClusterSummary state)
{
    /// <summary>A message is parsed in one go, which must not stall the page.</summary>
    private const int RowsPerMessageMax = 2000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, byte[]> _rows = [];
    private readonly List<Subscriber> _subscribers = [];

    public ClusterSummary State => state;

    public void Change(Func<ClusterSummary, ClusterSummary> change)
    {
        lock (_lock)
        {
            ClusterSummary before = state;
            state = change(state);
            _subscribers.ForEach(subscriber => subscriber.WakeIf(state != before));
        }
    }

    public void Set(ObjectRow row)
    {
        (string id, byte[] json) = (row.Id, JsonSerializer.SerializeToUtf8Bytes(row, ViewJson.Default.ObjectRow));
        lock (_lock)
        {
            if (!_rows.TryGetValue(id, out byte[]? before) || !json.AsSpan().SequenceEqual(before))
            {
                _rows[id] = json;
                _subscribers.ForEach(subscriber => subscriber.Mark(id));
            }
        }
    }

    public void Remove(string id)
    {
        lock (_lock)
        {
            if (_rows.Remove(id))
            {
                _subscribers.ForEach(subscriber => subscriber.Mark(id));
            }
        }
    }

    /// <summary>Removes the rows of a kind that a new list did not have.</summary>
    public void Keep(string kind, HashSet<string> listed)
    {
        lock (_lock)
        {
            string prefix = $"{kind}/";
            _rows.Keys.Where(id => id.StartsWith(prefix, StringComparison.Ordinal) && !listed.Contains(id)).ToList()
                .ForEach(Remove);
        }
    }

    public Subscriber Open()
    {
        lock (_lock)
        {
            _subscribers.Add(new Subscriber(this, [.. _rows.Keys]));
            return _subscribers[^1];
        }
    }

    /// <summary>One page's place in the view.</summary>
    internal sealed class Subscriber(ClusterView view, HashSet<string> unseen) : IDisposable
    {
        /// <summary>If it stops reading while objects come and go, it has to begin again.</summary>
        private const int UnseenMax = 1 << 20;

        private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Completes when there is news since the last <see cref="Write"/>.</summary>
        public Task Changed => _changed.Task;

        public bool HasOverflowed { get; private set; }

        /// <summary>Writes one message; true if rows are left for the next.</summary>
        public bool Write(Utf8JsonWriter json)
        {
            lock (view._lock)
            {
                if (_changed.Task.IsCompleted)
                {
                    _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
                }

                string[] ids = [.. unseen.Take(RowsPerMessageMax)];
                unseen.ExceptWith(ids);
                json.WriteStartObject();
                json.WritePropertyName("cluster"u8);
                JsonSerializer.Serialize(json, view.State, ViewJson.Default.ClusterSummary);
                json.WriteBoolean("hasMore"u8, unseen.Count > 0);
                json.WriteStartObject("rows"u8);
                foreach (string id in ids)
                {
                    json.WritePropertyName(id);
                    json.WriteRawValue(
                        view._rows.TryGetValue(id, out byte[]? row) ? row : "null"u8, skipInputValidation: true);
                }

                json.WriteEndObject();
                json.WriteEndObject();
                return unseen.Count > 0;
            }
        }

        public void Mark(string id)
        {
            HasOverflowed |= unseen.Count == UnseenMax;
            WakeIf(HasOverflowed || unseen.Add(id));
        }

        public void WakeIf(bool hasNews) => _ = hasNews && _changed.TrySetResult();

        public void Dispose()
        {
            lock (view._lock)
            {
                view._subscribers.Remove(this);
            }
        }
    }
}
