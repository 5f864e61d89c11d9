namespace Keelson.Tools.Keys.Lines;

/// <summary>How keys are written and read (docs/formats/key-lines.md).</summary>
internal enum KeyFormat
{
    Text,
    JsonLines,

    /// <summary>One value's bytes, as they are.</summary>
    Raw,
}
