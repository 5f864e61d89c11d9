namespace Keelson.Client.Elections;

/// <summary>One leader's time in office: from taking a lease until somebody else has it.</summary>
/// <param name="Namespace">The lease's namespace.</param>
/// <param name="Name">The lease's name.</param>
/// <param name="Holder">The leader's identity.</param>
/// <param name="Transitions">How often the lease had changed hands.</param>
public sealed record LeaseTerm(string Namespace, string Name, string Holder, int Transitions)
{
    /// <summary>
    /// The header by which a write says in which term it was decided. Our API server refuses it after the term; others
    /// ignore the header.
    /// </summary>
    internal const string Header = "Keelson-Lease-Term";

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Namespace}/{Name} {Transitions} {Holder}");
}
