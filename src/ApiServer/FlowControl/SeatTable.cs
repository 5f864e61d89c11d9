namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Decides which requests run, wait or are refused (decision 20). A level has its own seats at any time, and borrows
/// what others leave idle. Within a level, a free seat goes to the flow that has the fewest. Not thread-safe.
/// </summary>
/// <param name="threadsPerFlow">How many threads may work for one flow.</param>
internal sealed class SeatTable(int threadsPerFlow)
{
    /// <summary>
    /// A flow may have three times as many seats as are still free, so that a single flow leaves a quarter for later
    /// ones (Choudhury and Hahne, "Dynamic queue length thresholds", 1998).
    /// </summary>
    private const long SeatsPerFreeSeat = 3;

    /// <summary>As upstream's (apiserver, pkg/util/flowcontrol/dropped_requests_tracker.go).</summary>
    private const int RetryAfterSecondsMax = 32;

    /// <summary>The weight of the newest request in a level's mean duration.</summary>
    private const double Smoothing = 0.1;

    private PriorityLevel[] _levels = [];

    public IReadOnlyList<PriorityLevel> Levels => _levels;

    /// <summary>A level that is left out gets no new requests, and finishes those that it has.</summary>
    public void Configure(IEnumerable<(string Name, LevelLimits Limits)> levels)
    {
        Dictionary<string, PriorityLevel> known = _levels.ToDictionary(static level => level.Name);
        _levels = [.. levels.Select(entry =>
        {
            PriorityLevel level = known.GetValueOrDefault(entry.Name) ?? new(entry.Name, entry.Limits);
            level.Limits = entry.Limits;
            return level;
        })];
        ServeAll();
    }

    /// <summary>Whatever becomes of the claim, it has to be <see cref="End"/>ed.</summary>
    public SeatClaim Claim(PriorityLevel level, string schema, string distinguisher)
    {
        LevelLimits limits = level.Limits;
        (string, string) key = limits.IsOneQueue ? ("", "") : (schema, distinguisher);
        if (!level.Flows.TryGetValue(key, out RequestFlow? flow))
        {
            level.Flows[key] = flow = new RequestFlow(level, key, threadsPerFlow);
        }

        flow.Requests++;
        var claim = new SeatClaim(flow);
        if (flow.BacklogNode is null && HasSeatFor(flow))
        {
            Seat(claim);
        }
        else if (level.Waiting < limits.WaitingMax && flow.Waiting.Count < limits.WaitingPerFlowMax)
        {
            Enqueue(claim);
        }
        else
        {
            Refuse(claim, limits.WaitingMax == 0 ? ClaimState.NoSeat : ClaimState.QueueFull);
        }

        return claim;
    }

    /// <summary>Does nothing if the claim has got its seat meanwhile.</summary>
    public static void Abandon(SeatClaim claim)
    {
        if (claim.State == ClaimState.Waiting)
        {
            Dequeue(claim);
            Refuse(claim, ClaimState.Abandoned);
        }
    }

    /// <summary>Passes the claim's seat on, if it has one.</summary>
    /// <param name="claim">Stays in its flow.</param>
    /// <param name="elapsed">Since the claim was seated.</param>
    public void ReleaseSeat(SeatClaim claim, TimeSpan elapsed)
    {
        if (claim.State != ClaimState.Seated)
        {
            return;
        }

        PriorityLevel level = claim.Flow.Level;
        claim.State = ClaimState.Released;
        claim.Flow.Seats--;
        level.Used--;
        level.MeanSeconds += Smoothing * (elapsed.TotalSeconds - level.MeanSeconds);
        if (level.Used == 0 && FindLeastServed(level) is { } next)
        {
            // This also serves a level that was deleted.
            SeatFirst(next);
        }

        ServeAll();
    }

    /// <summary>For a claim that neither waits nor has a seat.</summary>
    public static void End(SeatClaim claim)
    {
        if (--claim.Flow.Requests == 0)
        {
            claim.Flow.Level.Flows.Remove(claim.Flow.Key);
        }
    }

    private static void Seat(SeatClaim claim)
    {
        claim.State = ClaimState.Seated;
        claim.Flow.Seats++;
        claim.Flow.Level.Used++;
        claim.Seated?.SetResult();
    }

    private static void Enqueue(SeatClaim claim)
    {
        RequestFlow flow = claim.Flow;
        claim.Seated = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        claim.QueueNode = flow.Waiting.AddLast(claim);
        flow.BacklogNode ??= flow.Level.Backlog.AddLast(flow);
        flow.Level.Waiting++;
    }

    private static void Dequeue(SeatClaim claim)
    {
        RequestFlow flow = claim.Flow;
        flow.Waiting.Remove(claim.QueueNode!);
        flow.Level.Waiting--;
        if (flow.Waiting.Count == 0)
        {
            flow.Level.Backlog.Remove(flow.BacklogNode!);
            flow.BacklogNode = null;
        }
    }

    private static void Refuse(SeatClaim claim, ClaimState reason)
    {
        RequestFlow flow = claim.Flow;
        // A flow without a seat shares the level's seats with all waiting requests.
        double rounds = flow.Seats > 0
            ? (flow.Waiting.Count + 1.0) / flow.Seats
            : (flow.Level.Waiting + 1.0) / Math.Max(1, flow.Level.Used);
        claim.State = reason;
        claim.RetryAfterSeconds =
            (int)Math.Clamp(Math.Ceiling(rounds * flow.Level.MeanSeconds), 1, RetryAfterSecondsMax);
    }

    /// <summary>The waiting flow with the fewest seats; on a tie, the one that was served longest ago.</summary>
    private static RequestFlow? FindLeastServed(PriorityLevel level)
    {
        RequestFlow? leastServed = null;
        for (var one = level.Backlog.First; one is not null && leastServed?.Seats != 0; one = one.Next)
        {
            if (leastServed is null || one.Value.Seats < leastServed.Seats)
            {
                leastServed = one.Value;
            }
        }

        return leastServed;
    }

    private void ServeAll()
    {
        while (FindNext() is { } flow)
        {
            SeatFirst(flow);
        }
    }

    /// <summary>Levels that want to borrow get seats in proportion to their own.</summary>
    private RequestFlow? FindNext()
    {
        (RequestFlow? next, double minLoad) = (null, double.MaxValue);
        foreach (PriorityLevel level in _levels)
        {
            if (FindLeastServed(level) is { } flow && LoadOf(level) < minLoad && HasSeatFor(flow))
            {
                (next, minLoad) = (flow, LoadOf(level));
            }
        }

        return next;
    }

    private static double LoadOf(PriorityLevel level) => level.Used / (level.Limits.Nominal + 1.0);

    private static void SeatFirst(RequestFlow flow)
    {
        SeatClaim claim = flow.Waiting.First!.Value;
        flow.Level.Backlog.Remove(flow.BacklogNode!);
        flow.Level.Backlog.AddLast(flow.BacklogNode!);
        Dequeue(claim);
        Seat(claim);
    }

    /// <summary>As upstream, a level without seats runs one request at a time.</summary>
    private bool HasSeatFor(RequestFlow flow)
    {
        PriorityLevel level = flow.Level;
        long seats = level.Limits is { WaitingMax: > 0, IsOneQueue: false } ? flow.Seats : 0;
        return level.Used == 0 || seats < SeatsPerFreeSeat * level.Idle
            || seats < SeatsPerFreeSeat * (level.Idle + FindBorrowable(level));
    }

    /// <summary>
    /// A lender gets its seats back at once; then nobody may borrow until the excess seats are released.
    /// </summary>
    private long FindBorrowable(PriorityLevel borrower)
    {
        long offered = 0;
        foreach (PriorityLevel level in _levels)
        {
            offered += (level == borrower ? 0 : Math.Min(level.Limits.Lendable, level.Idle)) - level.Borrowed;
        }

        return Math.Max(0, Math.Min(offered, (long)borrower.Limits.BorrowedMax - borrower.Borrowed));
    }
}
