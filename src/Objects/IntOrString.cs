namespace Keelson.Objects;

/// <summary>
/// A number or a string, such as a port and its name, or a count and a percentage (apimachinery, util/intstr).
/// </summary>
public readonly partial record struct IntOrString
{
    public IntOrString(int number)
    {
        Number = number;
    }

    public IntOrString(string text)
    {
        Text = text;
    }

    /// <summary>0 for a string.</summary>
    public int Number { get; }

    /// <summary>Null for a number.</summary>
    public string? Text { get; }

    public static implicit operator IntOrString(int number) => new(number);

    public static implicit operator IntOrString(string text) => new(text);

    public static IntOrString FromInt32(int number) => new(number);

    public static IntOrString FromString(string text) => new(text);

    public override string ToString() => Text ?? Number.ToString(CultureInfo.InvariantCulture);
}
