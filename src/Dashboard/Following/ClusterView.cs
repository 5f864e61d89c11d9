using System.Text.Json;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;

namespace Keelson.Dashboard.Following;

/// <summary>
/// The rows of all objects, as JSON. Each subscriber has only the ids of what it has not seen, so a slow one gets fewer
/// updates instead of a longer queue.
/// </summary>
internal sealed class ClusterView
{
    /// <summary>A message is parsed in one go, which must not stall the page.</summary>
    private const int RowsPerMessageMax = 2000;

    private readonly Lock _lock = new();
    private readonly List<Subscriber> _subscribers = [];
    private Dictionary<string, (ObjectRow Row, byte[] Json)> _rows = [];
    private byte[] _summary = "null"u8.ToArray();

    /// <summary>Whether a page is open.</summary>
    public bool IsWatched
    {
        get
        {
            lock (_lock)
            {
                return _subscribers.Count > 0;
            }
        }
    }

    /// <summary>Replaces all that is shown, in one step. Only one caller may do so at a time.</summary>
    public void Show(ClusterSummary summary, IEnumerable<ObjectRow> rows)
    {
        byte[] text = JsonSerializer.SerializeToUtf8Bytes(summary, ViewJson.Default.ClusterSummary);
        Dictionary<string, (ObjectRow Row, byte[] Json)> next = new(_rows.Count);
        List<string> changed = [];
        foreach (ObjectRow row in rows)
        {
            string id = row.Id;
            (ObjectRow? old, byte[]? before) = _rows.GetValueOrDefault(id);
            byte[] json = row == old ? before : JsonSerializer.SerializeToUtf8Bytes(row, ViewJson.Default.ObjectRow);
            next[id] = (row, json);
            if (!json.AsSpan().SequenceEqual(before))
            {
                changed.Add(id);
            }
        }

        changed.AddRange(_rows.Keys.Where(id => !next.ContainsKey(id)));
        lock (_lock)
        {
            bool isNew = !text.AsSpan().SequenceEqual(_summary);
            (_rows, _summary) = (next, text);
            foreach (Subscriber subscriber in _subscribers)
            {
                changed.ForEach(subscriber.Mark);
                subscriber.WakeIf(isNew);
            }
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
                json.WriteRawValue(view._summary, skipInputValidation: true);
                json.WriteBoolean("hasMore"u8, unseen.Count > 0);
                json.WriteStartObject("rows"u8);
                foreach (string id in ids)
                {
                    json.WritePropertyName(id);
                    byte[]? row = view._rows.GetValueOrDefault(id).Json;
                    json.WriteRawValue(row is null ? "null"u8 : row, skipInputValidation: true);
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
