namespace Keelson.Chaos.Checking;

/// <summary>What a server promises. <see cref="GuaranteeText"/> explains each.</summary>
internal enum Guarantee
{
    Linearizable,
    Transactions,
    NothingLost,
    WatchOrder,
    WatchCompleteness,
    Progress,
    Leases,
    Locks,
    OnePerOrdinal,
    Overload,
    Converges,
}

internal enum GuaranteeState
{
    Held,
    Violated,

    /// <summary>The server refused the calls that it is about.</summary>
    NotServed,

    /// <summary>Too few calls put it to the test, or its check stopped early.</summary>
    NotExercised,
}

internal static class GuaranteeText
{
    public static (string Name, string Promise) Of(Guarantee guarantee) => guarantee switch
    {
        Guarantee.Linearizable => ("Linearizability", "Each call sees all that finished before it began."),
        Guarantee.Transactions => ("Transactions", "Writes happen together, and only if their condition holds."),
        Guarantee.NothingLost => ("Durability", "Each acknowledged write is kept."),
        Guarantee.WatchOrder => ("Watch order", "Events come once, and in order."),
        Guarantee.WatchCompleteness => ("Watch completeness", "No event is missing, split or altered."),
        Guarantee.Progress => ("Progress notifications", "None overtakes an event."),
        Guarantee.Leases => ("Leases", "A key lives as long as promised, and ends with its lease."),
        Guarantee.Locks => ("Locks", "No two clients with live leases hold one lock."),
        Guarantee.OnePerOrdinal => ("StatefulSets", "No two containers of an ordinal run at once."),
        Guarantee.Overload => ("Overload", "Light clients are served, and no leader, lease or write is lost."),
        _ => ("Recovery", "No member exits by itself, and all serve again after a fault."),
    };

    public static string Of(GuaranteeState state) => state switch
    {
        GuaranteeState.Held => "held",
        GuaranteeState.Violated => "violated",
        GuaranteeState.NotServed => "not served",
        _ => "not checked",
    };
}
