namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// The headers of a request, checked by RFC 9113, sections 8.2 and 8.3. All are read, also those of a request that is
/// refused: the client's next one may refer to them.
/// </summary>
internal sealed class RequestHead
{
    /// <summary>
    /// A proxy sends a header for each group of a user. Go has no limit, but adding a header takes linear time here.
    /// </summary>
    public const int CountMax = 4096;

    private int _count;

    public string Method { get; private set; } = "";

    public string Scheme { get; private set; } = "";

    public string Authority { get; private set; } = "";

    /// <summary>Path and query.</summary>
    public string Target { get; private set; } = "";

    public HeaderList Headers { get; } = new();

    /// <summary>The limit of all names and values, with the 32 bytes that HPACK counts for each.</summary>
    public required int BytesMax { get; init; }

    /// <summary>The size so far, counted like <see cref="BytesMax"/>.</summary>
    public int Bytes { get; private set; }

    /// <summary>Whether a rule was broken, which ends the request but not the connection.</summary>
    public bool IsMalformed { get; private set; }

    public bool IsComplete => Method.Length > 0 && Scheme.Length > 0 && Target.Length > 0;

    public void Clear()
    {
        Bytes = _count = 0;
        Method = Scheme = Authority = Target = "";
        Headers.Clear();
        IsMalformed = false;
    }

    /// <exception cref="Http2Exception">There are too many headers.</exception>
    public void Add(HeaderField field)
    {
        Bytes += field.Size;
        if (Bytes > BytesMax || ++_count > CountMax)
        {
            throw new Http2Exception(Http2Error.Protocol, "the request has too many headers");
        }

        switch (field.Role)
        {
            case HeaderRole.Regular:
                Headers.Add(field.Name, field.Value);
                break;
            case HeaderRole.Method:
                Method = TakePseudoHeader(Method, field);
                break;
            case HeaderRole.Scheme:
                Scheme = TakePseudoHeader(Scheme, field);
                break;
            case HeaderRole.Path:
                Target = TakePseudoHeader(Target, field);
                break;
            case HeaderRole.Authority:
                Authority = TakePseudoHeader(Authority, field);
                break;
            default:
                IsMalformed = true;
                break;
        }
    }

    /// <summary>Each may come once, and only before the other headers.</summary>
    private string TakePseudoHeader(string before, HeaderField field)
    {
        IsMalformed |= before.Length > 0 || Headers.Count > 0;
        return field.Value;
    }
}
