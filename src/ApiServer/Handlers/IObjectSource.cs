using Keelson.ApiServer.Requests;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>Provides the objects of a list in pieces.</summary>
internal interface IObjectSource
{
    /// <summary>The revision of the list; known after the first piece.</summary>
    Revision Revision { get; }

    /// <summary>All objects match the selectors already.</summary>
    bool IsSelected { get; }

    bool HasMore { get; }

    /// <summary>Objects that the source leaves out come after its last one.</summary>
    bool IsFollowed => false;

    /// <summary>Objects from the beginning of the last piece to the end of the list; null if unknown.</summary>
    long? Remaining { get; }

    /// <summary>Reads the next piece; its memory is valid until it is disposed of.</summary>
    ValueTask<ApiResult<RangeReply>> ReadNextAsync();

    /// <summary>Another source of the same objects, from the first one and at the same revision.</summary>
    IObjectSource Restart();
}
