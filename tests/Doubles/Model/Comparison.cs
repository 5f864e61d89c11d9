namespace Keelson.Simulation.Model;

/// <summary>
/// etcdserverpb.Compare. <see cref="Operand"/> is the member of the oneof that is sent. It is usually the target's own;
/// another one, or none (null), tests how the server reacts.
/// </summary>
public sealed record Comparison(ComparisonResult Result, ComparisonTarget Target, string Key)
{
    public string RangeEnd { get; init; } = "";

    public ComparisonTarget? Operand { get; init; }

    public long Number { get; init; }

    public string Value { get; init; } = "";

    public override string ToString()
    {
        string end = RangeEnd.Length == 0 ? "" : $"..{Operation.Show(RangeEnd)}";
        string operand = Operand switch
        {
            null => "nothing",
            ComparisonTarget.Value => Operation.Show(Value),
            _ => $"{Number}",
        };
        return $"{Target}({Operation.Show(Key)}{end}) {Result} {(Operand == Target ? "" : $"{Operand}:")}{operand}";
    }
}
