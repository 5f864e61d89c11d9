namespace Keelson.NodeAgent.Values;

/// <summary>A value from an object would change the meaning of the path, file or command around it.</summary>
internal sealed class InvalidTextException(string expected, string found)
    : IOException($"expected {expected}, found \"{System.Text.Json.JsonEncodedText.Encode(found)}\"");
