namespace Keelson.EtcdServer.Gateway;

/// <summary>
/// Finds the end of a JSON object in bytes that arrive in pieces. Each byte is looked at once, however small the pieces
/// are.
/// </summary>
internal struct JsonBoundary
{
    private static readonly SearchValues<byte> Structure = SearchValues.Create("{}[]\""u8);
    private static readonly SearchValues<byte> Text = SearchValues.Create("\\\""u8);

    private int _depth;
    private bool _isText;
    private bool _isEscape;

    /// <summary>The number of these bytes up to the end of the object; -1 if it goes on after them.</summary>
    public int Find(ReadOnlySpan<byte> bytes)
    {
        int position = 0;
        while (position < bytes.Length)
        {
            if (_isEscape)
            {
                _isEscape = false;
                position++;
                continue;
            }

            int next = bytes[position..].IndexOfAny(_isText ? Text : Structure);
            if (next < 0)
            {
                return -1;
            }

            position += next + 1;
            if (Take(bytes[position - 1]))
            {
                return position;
            }
        }

        return -1;
    }

    private bool Take(byte mark)
    {
        switch (mark)
        {
            case (byte)'\\':
                _isEscape = true;
                return false;
            case (byte)'"':
                _isText = !_isText;
                return false;
            case (byte)'{' or (byte)'[':
                _depth++;
                return false;
            default:
                return --_depth <= 0;
        }
    }
}
