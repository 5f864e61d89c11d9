using System.Text;

namespace Keelson.Tools.Serving;

/// <summary>
/// Stands in for standard error until it is disposed. A start that fails says why in its last line for people.
/// </summary>
internal sealed class LastLine : TextWriter
{
    private readonly TextWriter _target = Console.Error;

    private LastLine()
    {
    }

    public string? Text { get; private set; }

    public override Encoding Encoding => _target.Encoding;

    public static LastLine Capture()
    {
        var line = new LastLine();
        Console.SetError(line);
        return line;
    }

    public override void Write(char value) => _target.Write(value);

    public override void Write(string? value) => _target.Write(value);

    public override void WriteLine(string? value) => _target.WriteLine(Text = value);

    protected override void Dispose(bool disposing)
    {
        Console.SetError(_target);
        base.Dispose(disposing);
    }
}
