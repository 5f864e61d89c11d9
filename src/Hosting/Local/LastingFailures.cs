namespace Keelson.Hosting.Local;

/// <summary>
/// Keeps the logged failures that have not ended, and reports them as troubles. All failures of one kind share a
/// trouble, so their number is bounded.
/// </summary>
internal sealed class LastingFailures : IDisposable
{
    /// <summary>The limit for each kind. Further subjects are only logged.</summary>
    private const int SubjectsMax = 256;

    private const int SubjectsShownMax = 3;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, FailingWork> _work;
    private readonly Troubles _troubles;
    private readonly TimeProvider _time;
    private ITimer? _timer;
    private bool _isDisposed;

    /// <param name="kinds">By the name of the method that logs them.</param>
    public LastingFailures(IReadOnlyDictionary<string, TroubleKind> kinds, Troubles troubles, TimeProvider time)
    {
        _work = kinds.ToDictionary(
            static kind => kind.Key, static kind => new FailingWork(kind.Key, kind.Value), StringComparer.Ordinal);
        (_troubles, _time) = (troubles, time);
    }

    public bool Knows(string kind) => _work.ContainsKey(kind);

    /// <param name="values">The message's arguments, and its exception's text.</param>
    public void Add(string kind, string message, string[] values)
    {
        FailingWork work = _work[kind];
        string subject = work.Kind.HasSubject ? values[0] : "";
        lock (_lock)
        {
            bool isKnown = work.Failures.TryGetValue(subject, out Failure? known);
            if (_isDisposed || (!isKnown && work.Failures.Count >= SubjectsMax))
            {
                return;
            }

            long now = _time.GetTimestamp();
            // The advice already says that the work is retried.
            work.Message = message.Split("; retrying")[0];
            work.Failures[subject] = new Failure(string.Join(": ", values), known?.FirstAt ?? now, now);
            Update(work);
            _timer ??= _time.CreateTimer(_ => UpdateAll(), null, CheckPeriod, CheckPeriod);
        }
    }

    /// <param name="subject">Null for all.</param>
    public void Forget(string kind, string? subject)
    {
        // Busy paths report every success, so they take no lock while nothing fails.
        if (!_work.TryGetValue(kind, out FailingWork? work) || !work.HasFailures)
        {
            return;
        }

        lock (_lock)
        {
            if (subject is null)
            {
                work.Failures.Clear();
            }
            else if (!work.Failures.Remove(subject))
            {
                return;
            }

            Update(work);
        }
    }

    /// <summary>Withdraws all troubles. A successor in the same process reports what still fails.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }

        foreach (string kind in _work.Keys)
        {
            Forget(kind, subject: null);
        }
    }

    private void UpdateAll()
    {
        lock (_lock)
        {
            foreach (FailingWork work in _work.Values.Where(static work => work.HasFailures))
            {
                Update(work);
            }
        }
    }

    private void Update(FailingWork work)
    {
        foreach ((string subject, Failure failure) in work.Failures.ToArray())
        {
            if (_time.GetElapsedTime(failure.LastAt) > work.Kind.SilenceMax)
            {
                work.Failures.Remove(subject);
            }
        }

        work.HasFailures = work.Failures.Count > 0;
        string? text = Describe(work);
        if (text == work.Reported)
        {
            return;
        }

        work.Reported = text;
        _troubles.Set(work.Name, text is null ? null : new Trouble(work.Kind.Topic, text, work.Kind.Advice));
    }

    /// <summary>Null if no failure has lasted long enough.</summary>
    private string? Describe(FailingWork work)
    {
        long now = _time.GetTimestamp();
        string[] lasting =
        [
            .. from failure in work.Failures.Values
               let until = work.Kind.SilenceMax is null ? now : failure.LastAt
               where _time.GetElapsedTime(failure.FirstAt, until) >= work.Kind.Patience
               select failure.Text,
        ];
        string more = lasting.Length > SubjectsShownMax ? ". The log has more" : "";
        return lasting.Length > 0 ? $"{work.Message}: {string.Join(". ", lasting.Take(SubjectsShownMax))}{more}" : null;
    }

    /// <param name="Text">The values of its latest message.</param>
    /// <param name="FirstAt">The timestamp of its first message.</param>
    /// <param name="LastAt">The timestamp of the latest occurrence.</param>
    private sealed record Failure(string Text, long FirstAt, long LastAt);

    private sealed class FailingWork(string name, TroubleKind kind)
    {
        public string Name => name;

        public TroubleKind Kind => kind;

        /// <summary>By subject.</summary>
        public OrderedDictionary<string, Failure> Failures { get; } = new(StringComparer.Ordinal);

        /// <summary>This property may be read without the lock.</summary>
        public bool HasFailures { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public string Message { get; set; } = "";

        /// <summary>The text of its trouble; null if it has none.</summary>
        public string? Reported { get; set; }
    }
}
