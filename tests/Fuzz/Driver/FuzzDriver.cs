namespace Keelson.Fuzz.Driver;

/// <summary>
/// Runs a target with one input per seed and stops at the first fault. Inputs run on a separate thread, so that endless
/// loops are detected and their seed is known.
/// </summary>
internal sealed class FuzzDriver(FuzzTarget target)
{
    private const int PollMilliseconds = 50;

    private long _seed;
    private long _inputs;
    private long _accepted;

    /// <summary>Number of inputs so far.</summary>
    public long Inputs => Interlocked.Read(ref _inputs);

    /// <summary>Number of accepted inputs. If it is zero, the mutations never get past the first check.</summary>
    public long Accepted => Interlocked.Read(ref _accepted);

    /// <summary>The present or last seed.</summary>
    public ulong Seed => unchecked((ulong)Interlocked.Read(ref _seed));

    /// <summary>Time limit per input; only the driver's own test changes it.</summary>
    public int HangMilliseconds { get; init; } = FuzzLimits.HangMilliseconds;

    /// <summary>Runs all valid samples, which must be accepted. Also loads code and static data.</summary>
    public FuzzFault? TryCorpus()
    {
        for (int sample = 0; sample < target.Corpus.Count; sample++)
        {
            if (!target.Prepare(target.Corpus[sample].Copy())())
            {
                return new FuzzFault(target.Name, 0, FuzzFaultKind.Exception, $"sample {sample} is refused");
            }
        }

        return null;
    }

    /// <summary>Runs seeds from <paramref name="first"/> on while <paramref name="goesOn"/> returns true.</summary>
    public FuzzFault? Run(ulong first, Func<bool> goesOn)
    {
        FuzzFault? fault = TryCorpus();
        if (fault is not null)
        {
            return fault;
        }

        Interlocked.Exchange(ref _seed, unchecked((long)first));
        var thread = new Thread(() => fault = Try(first, goesOn)) { IsBackground = true, Name = target.Name };
        thread.Start();
        long seen = -1;
        long since = Environment.TickCount64;
        while (!thread.Join(PollMilliseconds))
        {
            long inputs = Inputs;
            long now = Environment.TickCount64;
            if (inputs != seen)
            {
                since = now;
            }

            seen = inputs;
            if (now - since > HangMilliseconds)
            {
                return new FuzzFault(target.Name, Seed, FuzzFaultKind.Hang, $"no answer in {HangMilliseconds} ms");
            }
        }

        return fault;
    }

    /// <summary>Runs one seed.</summary>
    public FuzzFault? TryOne(ulong seed)
    {
        FuzzInput input = Mutator.Create(target, seed);
        Func<bool> read = target.Prepare(input);
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            if (read())
            {
                Interlocked.Increment(ref _accepted);
            }
        }
        catch (Exception exception)
        {
            return new FuzzFault(target.Name, seed, FuzzFaultKind.Exception, exception.ToString());
        }

        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return allocated <= target.AllocatedBytesMax(input)
            ? null
            : new FuzzFault(
                target.Name, seed, FuzzFaultKind.Allocation, $"{allocated} bytes for an input of {input.Length}");
    }

    private FuzzFault? Try(ulong first, Func<bool> goesOn)
    {
        for (ulong seed = first; goesOn(); seed++)
        {
            Interlocked.Exchange(ref _seed, unchecked((long)seed));
            if (TryOne(seed) is { } fault)
            {
                return fault;
            }

            Interlocked.Increment(ref _inputs);
        }

        return null;
    }
}
