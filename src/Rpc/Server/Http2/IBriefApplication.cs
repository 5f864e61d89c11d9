namespace Keelson.Rpc.Server.Http2;

/// <summary>An application that answers some requests in microseconds, less than a thread switch would cost.</summary>
internal interface IBriefApplication
{
    /// <summary>Whether the request to this path never blocks its thread, and never computes for long.</summary>
    /// <param name="isComplete">Whether the whole body has arrived.</param>
    bool IsBrief(string target, bool isComplete);
}
