namespace Keelson.Kinds.Emitting;

/// <summary>Generates the columns of a kind's table and the method that writes a row.</summary>
internal sealed class ColumnsEmitter
{
    /// <summary>Name of the method that returns the columns.</summary>
    public const string ListMethod = "ListColumns";

    private const string Functions = "global::Keelson.Objects.Columns";

    /// <summary>For kinds without described columns (apiserver, pkg/registry/rest/table.go).</summary>
    private static readonly string[] Plain = ["Name", "Created At"];

    private readonly CodeText _code;
    private readonly TypeCatalog _catalog;
    private readonly DescribedType _kind;

    private ColumnsEmitter(CodeText code, TypeCatalog catalog, DescribedType kind)
    {
        _code = code;
        _catalog = catalog;
        _kind = kind;
    }

    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType kind) =>
        new ColumnsEmitter(code, catalog, kind).Emit();

    private void Emit()
    {
        IEnumerable<DescribedColumn> described = _kind.Columns.Count > 0
            ? _kind.Columns
            : Plain.Select(name => new DescribedColumn { Line = _kind.Line, Name = name, Owner = "metadata" });
        List<ResolvedColumn> columns = [.. described.Select(Resolve)];
        _code.Line();
        _code.ListMethod($"private static {Functions}.ColumnDefinition[] {ListMethod}()", columns.Select(DefinitionOf));
        _code.Block($"internal override void WriteCells({Functions}.TableRow row)", () =>
        {
            foreach (ResolvedColumn column in columns)
            {
                // If the function does not exist, the compiler reports the error in the description.
                _code.Line($"#line {column.Described.Line} \"{column.DeclaringType.Path}\"");
                _code.Line($"row.Add({CellOf(column)});");
            }

            _code.Line("#line default");
        });
    }

    private ResolvedColumn Resolve(DescribedColumn column)
    {
        if (column.Owner is null)
        {
            return new ResolvedColumn(column, _kind, "", column.IsWide);
        }

        DescribedType? owner = MemberPath.Find(_catalog, _kind, column.Owner)?.Last.Object;
        DescribedColumn? shared = owner?.Columns.Find(each => each.Name == column.Name && each.Owner is null);
        return shared is null
            ? throw new DescriptionException(
                _kind.Path, column.Line, $"\"{column.Owner}\" describes no column \"{column.Name}\"")
            : new ResolvedColumn(shared, owner!, column.Owner, column.IsWide);
    }

    private static string DefinitionOf(ResolvedColumn column)
    {
        DescribedColumn described = column.Described;
        string facts = string.Join(", ", new[] { described.Name, described.Type, described.Documentation }.Select(
            CodeText.Literal));
        return $"new({facts}) {{ Format = \"{described.Format}\", IsWide = {(column.IsWide ? "true" : "false")} }}";
    }

    private string CellOf(ResolvedColumn column)
    {
        DescribedColumn described = column.Described;
        return described.Function is null
            ? ValueOf(FieldAt(column, described.Paths[0]), described.Absent)
            : $"{Functions}.{described.Function}({string.Join(", ", described.Paths.Select(
                path => ArgumentOf(column, path)))})";
    }

    private string ArgumentOf(ResolvedColumn column, string path) => path switch
    {
        "now" => "row.Now",
        "served" => "row.Features",
        "this" => column.Prefix.Length == 0 ? "this" : FieldAt(column, "").Code,
        _ => FieldAt(column, path).Code,
    };

    /// <summary>Values without a cell type are shown as text.</summary>
    private static string ValueOf(MemberPath field, string? absent)
    {
        bool isStructure = field.Scalar is { IsStructure: true };
        string code = isStructure ? $"{field.Code}{field.Dot}ToString()" : field.Code;
        if (absent is null)
        {
            return code;
        }

        string text = CodeText.Literal(absent);
        string? literal = isStructure ? text : field.Scalar?.Literal(absent);
        return literal is null ? $"{code}, {text}"
            : field.CanBeNull ? $"{code} ?? {literal}"
            : $"{Functions}.CellText.Or({code}, {literal})";
    }

    private MemberPath FieldAt(ResolvedColumn column, string path)
    {
        string full = string.Join('.', new[] { column.Prefix, path }.Where(part => part.Length > 0));
        return MemberPath.Find(_catalog, _kind, full) ?? throw new DescriptionException(
            column.DeclaringType.Path, column.Described.Line, $"{column.DeclaringType.Name} has no field \"{path}\"");
    }

    /// <summary>A column of the kind.</summary>
    /// <param name="DeclaringType">The type that describes the column.</param>
    /// <param name="Prefix">Path from the kind to an object of that type; empty for the kind itself.</param>
    /// <param name="IsWide">As the kind defines it.</param>
    private sealed record ResolvedColumn(
        DescribedColumn Described, DescribedType DeclaringType, string Prefix, bool IsWide);
}
