//! The cheapest matching of rows to columns, by shortest augmenting paths (Jonker and Volgenant 1987).

/// Returns pairs of a row and a column, as many as the shorter side has. `costs` are finite, row after row.
pub(super) fn cheapest(costs: &[f64], columns: usize) -> Vec<(usize, usize)> {
    let rows = costs.len().checked_div(columns).unwrap_or(0);
    if rows <= columns {
        return assign(rows, columns, |row, column| costs[row * columns + column]);
    }
    let turned = assign(columns, rows, |column, row| costs[row * columns + column]);
    turned.into_iter().map(|(column, row)| (row, column)).collect()
}

/// Needs at least as many columns as rows.
fn assign(rows: usize, columns: usize, cost: impl Fn(usize, usize) -> f64) -> Vec<(usize, usize)> {
    let mut prices = vec![0.0; columns];
    let mut owners: Vec<Option<usize>> = vec![None; columns];
    for new in 0..rows {
        // Dijkstra's search from the new row to a free column, over costs less prices.
        let mut lengths = vec![f64::INFINITY; columns];
        let mut before: Vec<Option<usize>> = vec![None; columns];
        let (mut open, mut closed): (Vec<usize>, Vec<usize>) = ((0..columns).collect(), Vec::new());
        let (mut row, mut through, mut offset) = (new, None, 0.0);
        let mut end = loop {
            let (mut nearest, mut least) = (0, f64::INFINITY);
            for (k, &column) in open.iter().enumerate() {
                let length = offset + cost(row, column) - prices[column];
                if length < lengths[column] {
                    (lengths[column], before[column]) = (length, through);
                }
                // Of equals, a free column ends the search.
                if lengths[column] < least || (lengths[column] == least && owners[column].is_none()) {
                    (nearest, least) = (k, lengths[column]);
                }
            }
            let column = open.swap_remove(nearest);
            let Some(owner) = owners[column] else { break column };
            closed.push(column);
            (row, through, offset) = (owner, Some(column), least - cost(owner, column) + prices[column]);
        };
        for column in closed {
            prices[column] += lengths[column] - lengths[end];
        }
        while let Some(column) = before[end] {
            owners[end] = owners[column];
            end = column;
        }
        owners[end] = Some(new);
    }
    let pairs = owners.into_iter().enumerate();
    pairs.filter_map(|(column, row)| Some((row?, column))).collect()
}
