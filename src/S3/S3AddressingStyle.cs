namespace Keelson.S3;

/// <summary>Where a request names its bucket.</summary>
public enum S3AddressingStyle
{
    /// <summary>
    /// As AWS's profile says. Otherwise in the host's name for Amazon, and in the path for another service, unless that
    /// asks for the host's name.
    /// </summary>
    Auto,

    /// <summary>In the path: <c>https://s3.example.com/BUCKET</c>.</summary>
    Path,

    /// <summary>In the host's name: <c>https://BUCKET.s3.example.com</c>.</summary>
    Virtual,
}
