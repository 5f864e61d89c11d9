namespace Keelson.Dashboard.Rows;

/// <summary>How an object is doing.</summary>
internal enum Health
{
    Good,

    /// <summary>The object is starting, stopping or rolling out.</summary>
    Busy,
    Bad,

    /// <summary>The object has finished, or is not meant to run.</summary>
    Idle,
}
