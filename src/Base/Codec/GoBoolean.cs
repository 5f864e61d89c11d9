namespace Keelson.Base.Codec;

/// <summary>Booleans as Go's strconv.ParseBool reads them.</summary>
internal static class GoBoolean
{
    /// <summary>Null for any other text.</summary>
    public static bool? Parse(string? text) => text switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };
}
