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

    /// <summary>It works, but somebody should act.</summary>
    Warning,

    /// <summary>It has not been checked, or what is known of it is out of date.</summary>
    Unknown,
}
