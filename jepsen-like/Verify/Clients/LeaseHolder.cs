using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Takes a lease for a key of its own, renews it for a while, and revokes it or lets it expire. It keeps reading the
/// key, which must live for the TTL from when the last acknowledged renewal was sent, and must end with the lease.
/// </summary>
internal sealed class LeaseHolder(
    IReadOnlyList<MemberCalls> members, Recorder recorder, OwnLeases leases, Func<bool> isCalm, int seed)
{
    public const string KeyPrefix = "lease/";

    private const int TtlSeconds = 2;
    private const int RenewalsMax = 8;
    private const int ReadsPerRenewal = 4;

    /// <summary>
    /// A lease is late after twice its TTL and this much, all in calm, because each new leader starts its time again.
    /// </summary>
    private const int GraceSeconds = 5;

    /// <summary>The server's clock may run a little faster than this machine's.</summary>
    private const double ClockRate = 0.99;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(125);

    private readonly Random _random = new(seed);

    public List<Anomaly> Anomalies { get; } = [];

    public int Expiries { get; private set; }

    public int Revocations { get; private set; }

    /// <summary>The violation that it is if the present lease, whose time is over, never ends.</summary>
    public Anomaly? Overdue { get; private set; }

    public async Task RunAsync(CancellationToken calling, CancellationToken watching)
    {
        while (await Polling.SleepAsync(Interval, calling))
        {
            long id = leases.Take();
            string key = $"{KeyPrefix}{id:x}";
            if (await CallAsync(new Operation.LeaseGrant(id, TtlSeconds)) is { Succeeded: true } grant
                && await CallAsync(new Operation.Put(key, "held") { Lease = id }) is { Succeeded: true } put
                && await HoldAsync(grant, put, calling, watching))
            {
                leases.Forget(id);
            }

            Overdue = null;
        }
    }

    private Task<Call> CallAsync(Operation request) =>
        recorder.CallAsync(members[_random.Next(members.Count)], request);

    /// <summary>Returns whether the lease is known to have ended.</summary>
    private async Task<bool> HoldAsync(Call promise, Call put, CancellationToken calling, CancellationToken watching)
    {
        var held = (Operation.Put)put.Request;
        long ttl = promise.Result!.TtlSeconds;
        int renewals = _random.Next(RenewalsMax);
        bool revokes = Expiries > 2 * Revocations;
        TimeSpan calm = TimeSpan.Zero;
        for (int reads = 1; await Polling.SleepAsync(Interval, watching); reads++)
        {
            Call read = await CallAsync(new Operation.Range(held.Key, ""));
            double age = TimeSpan.FromTicks(read.EndedAt - promise.Invoked).TotalSeconds;

            // A read from before the put breaks another guarantee.
            if (read.Succeeded && read.Revision >= put.Revision && read.Result!.KeyValues.Count == 0)
            {
                Expiries++;
                if (age < ClockRate * ttl)
                {
                    string summary = $"a lease ended within {age:0.00} s of a promise for {ttl} s";
                    Anomalies.Add(Anomaly.Of(Guarantee.Leases, summary, put, promise, read));
                }

                return true;
            }

            if (read.Succeeded && age > 2.0 * ttl)
            {
                Overdue = Anomaly.Of(Guarantee.Leases, $"a lease of {ttl} s lives after {age:0} s", promise, read);
            }

            // Only the sleeps between reads count, so that a machine which stalls does not make the lease late.
            calm = read.Succeeded && isCalm() ? calm + Interval : TimeSpan.Zero;
            if (calm.TotalSeconds > (2.0 * ttl) + GraceSeconds)
            {
                string summary = $"a lease of {ttl} s lives after {calm.TotalSeconds:0} s in a healthy cluster";
                Anomalies.Add(Anomaly.Of(Guarantee.Leases, summary, promise, read));
                return false;
            }

            if (renewals == 0 && revokes)
            {
                return await RevokeAsync(held);
            }

            if (reads % ReadsPerRenewal == 0 && renewals > 0 && !calling.IsCancellationRequested)
            {
                // A leader whose disk stalls responds with the time that is left, which promises nothing new.
                renewals--;
                calm = TimeSpan.Zero;
                Call renewal = await CallAsync(new Operation.LeaseKeepAlive(held.Lease));
                if (renewal.Succeeded && renewal.Result!.TtlSeconds >= ttl)
                {
                    (promise, Overdue) = (renewal, null);
                }
            }
        }

        return false;
    }

    private async Task<bool> RevokeAsync(Operation.Put held)
    {
        Call revocation = await CallAsync(new Operation.LeaseRevoke(held.Lease));
        Call read = await CallAsync(new Operation.Range(held.Key, ""));
        if (revocation.Succeeded && read.Succeeded && read.Revision >= revocation.Revision)
        {
            Revocations++;
            if (read.Result!.KeyValues.Count > 0)
            {
                Anomalies.Add(Anomaly.Of(Guarantee.Leases, "a key outlived its revoked lease", revocation, read));
            }
        }

        return revocation.Succeeded;
    }
}
