namespace Keelson.NodeAgent.Admission;

/// <summary>How much of a resource a node lacks for a pod.</summary>
/// <param name="Resource">"cpu", for example.</param>
/// <param name="Amount">In thousandths for processors, in units for all others.</param>
internal readonly record struct Shortage(string Resource, long Amount)
{
    /// <summary>The shortage as upstream writes it into messages.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"(res: {Resource}, q: {Amount})");
}
